import time

from celery import Celery

app = Celery("tasks", broker="amqp://rabbitmq", backend="rpc://")


@app.task(acks_late=True)
def square(number):
    print(f"squaring {number}")
    time.sleep(2)
    return number * number
