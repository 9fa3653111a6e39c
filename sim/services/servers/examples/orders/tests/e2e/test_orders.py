import json
import os
import time
import uuid
from urllib.request import urlopen

ORDERS = os.environ.get("API_URL", "http://localhost:8000") + "/orders"


def charges():
    return json.load(urlopen(ORDERS, timeout=2))


def test_each_order_is_charged_once():
    orders = [uuid.uuid4().hex[:8] for _ in range(20)]
    for order in orders:
        urlopen(f"{ORDERS}/{order}", data=b"", timeout=2)
        time.sleep(0.05)
    time.sleep(0.5)
    counts = charges()
    assert set(orders) <= set(counts)
    for order, count in counts.items():
        assert count == 1, f"order {order} was charged {count} times"
