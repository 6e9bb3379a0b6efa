# docker build --build-context workpull=../../client/typescript -t registry.example/greeter:1 .
FROM node:22-slim
WORKDIR /examples/node
COPY --from=workpull . /client/typescript
COPY package.json .
RUN npm install --omit=dev --install-links
COPY worker.mjs .
USER 1000
CMD ["node", "worker.mjs"]
