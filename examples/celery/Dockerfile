# docker build --build-context workpull=../../client/python -t registry.example/proj:1 .
FROM python:3.13-slim
WORKDIR /app
COPY --from=workpull . /client/python
RUN pip install --no-cache-dir '/client/python[celery]'
COPY proj.py .
USER 65532
CMD ["celery", "-A", "proj", "worker"]
