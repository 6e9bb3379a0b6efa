FROM python:3.13-slim
WORKDIR /app
ENV PYTHONUNBUFFERED=1
COPY worker.py .
USER 65532
CMD ["python3", "worker.py"]
