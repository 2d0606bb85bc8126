import threading
from prometheus_client import CollectorRegistry, multiprocess, start_http_server

registry = CollectorRegistry()
multiprocess.MultiProcessCollector(registry)
start_http_server(8000, registry=registry)
threading.Event().wait()
