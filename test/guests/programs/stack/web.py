"""A WSGI application. `/slow` takes a second, and `/square/N` asks a Celery worker."""
import os
import time


def app(environ, start_response):
    path = environ["PATH_INFO"]
    if path == "/slow":
        time.sleep(1)
        body = os.getpid()
    else:
        from tasks import square

        body = square.delay(int(path.split("/")[2])).get(timeout=20)
    start_response("200 OK", [("Content-Type", "text/plain")])
    return [str(body).encode()]
