"""Produces for a second with librdkafka, which pushes its metrics to the broker. Usage: metrics_with_confluent.py BOOTSTRAP_SERVERS"""

import sys
import time

from confluent_kafka import Producer

producer = Producer({"bootstrap.servers": sys.argv[1], "client.id": "shop"})
end = time.monotonic() + 1
while time.monotonic() < end:
    producer.produce("orders", b"a")
    producer.poll(0.05)
producer.flush(10)
