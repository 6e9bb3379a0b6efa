# docker build --build-context workpull=../../client/python -t registry.example/greeter:1 .
FROM python:3.13-slim
WORKDIR /app
ENV PYTHONUNBUFFERED=1
COPY --from=workpull . /client/python
RUN pip install --no-cache-dir /client/python
COPY worker.py .
USER 65532
CMD ["python3", "worker.py"]
