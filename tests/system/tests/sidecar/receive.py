"""Checks a request with the libraries of both standards: receive.py SECRET HEADERS BODY. Prints what they have read."""

import json
import sys

from cloudevents.core.bindings.http import HTTPMessage, from_http_event
from standardwebhooks import Webhook

secret, headers, body = sys.argv[1], json.loads(sys.argv[2]), sys.argv[3].encode()
Webhook(secret).verify(body, headers)
event = from_http_event(HTTPMessage(headers=headers, body=body))
print(json.dumps([event.get_type(), event.get_extension("partitionkey"), event.get_data()]))
