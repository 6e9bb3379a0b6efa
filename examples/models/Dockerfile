FROM python:3.13-slim
WORKDIR /app
COPY models.py .
USER 65532
