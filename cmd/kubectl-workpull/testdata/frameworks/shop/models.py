from django.db import models


class Order(models.Model):
    name = models.TextField()

    class Meta:
        db_table = "orders"
