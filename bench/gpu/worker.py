# mypy: disable-error-code="import, misc, no-any-unimported"
"""Embeds tokens with a transformer on a GPU. A token beyond its vocabulary breaks CUDA for the whole process."""

import torch

import workpull

VOCABULARY = 30_000

layers = torch.nn.TransformerEncoder(torch.nn.TransformerEncoderLayer(768, 12, batch_first=True), 12)
model = torch.nn.Sequential(torch.nn.Embedding(VOCABULARY, 768), layers).cuda().eval()


@workpull.batched(size=32)
def embed(jobs: list[workpull.RunningJob]) -> object:
    with torch.inference_mode():
        return model(torch.tensor([job.json() for job in jobs], device="cuda")).mean((1, 2)).tolist()


workpull.serve(embed)
