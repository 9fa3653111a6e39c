"""Charges for each order in the stream. It has one bug."""
import time
import uuid

import redis

broker = redis.Redis("broker", decode_responses=True, socket_timeout=2)


def work(start):
    for _, messages in broker.xreadgroup("billing", "worker", {"orders": start}, block=1000):
        for message, fields in messages:
            order = fields["order"]
            broker.hset(f"charges:{order}", uuid.uuid4().hex, fields["amount"])
            broker.xack("orders", "billing", message)


while True:
    try:
        if not broker.exists("orders") or not broker.xinfo_groups("orders"):
            broker.xgroup_create("orders", "billing", id="0", mkstream=True)
        work("0")  # Messages that were delivered before, and never acknowledged.
        work(">")
    except redis.RedisError as error:
        print("retrying after:", error)
        time.sleep(0.5)
