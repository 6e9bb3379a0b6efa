FROM node:22-slim
WORKDIR /app
COPY worker.mjs .
USER 1000
CMD ["node", "worker.mjs"]
