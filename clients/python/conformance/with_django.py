"""Django on WSGI, with settings that would refuse the sidecar's requests."""

import secrets
from typing import Any
from urllib.parse import urlsplit

import django
import waitress
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.db import connection, connections, models
from django.http import HttpRequest, HttpResponse, HttpResponseBase, StreamingHttpResponse
from django.template import engines
from django.template.response import TemplateResponse
from django.urls import path
from django.views.decorators.csrf import csrf_exempt
from jobs import DATABASE_URL, Job, Jobs, continue_trace, listen, receipt

from malote import Message, Service
from malote.django import Database, idempotent, middleware

url = urlsplit(DATABASE_URL)
address = {"HOST": url.hostname, "PORT": url.port, "USER": url.username, "PASSWORD": url.password, "NAME": url.path[1:]}
database = {"ENGINE": "django.db.backends.postgresql", "ATOMIC_REQUESTS": True, **address}
settings.configure(
    SECRET_KEY=secrets.token_hex(),
    ALLOWED_HOSTS=["127.0.0.1"],
    ROOT_URLCONF=__name__,
    DATABASES={"default": {**database, "OPTIONS": {"pool": {"max_size": 10}}}},
    TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates"}],
    SECURE_SSL_REDIRECT=True,
    SECURE_REDIRECT_EXEMPT=["^(plain|jobs)$"],
    MIDDLEWARE=[
        f"{__name__}.events",
        "django.middleware.security.SecurityMiddleware",
        "django.middleware.common.CommonMiddleware",
        "django.middleware.csrf.CsrfViewMiddleware",
    ],
)
django.setup()
service = Service("conformance", Database())
events = middleware(service)


class Entry(models.Model):
    n: Any = models.BigAutoField(primary_key=True)
    id: Any = models.TextField()
    key: Any = models.TextField()
    number: Any = models.BigIntegerField()
    trace: Any = models.TextField()

    class Meta:
        app_label = "conformance"
        db_table = "entry"


class Tally(models.Model):
    id: Any = models.TextField(primary_key=True)
    number: Any = models.BigIntegerField()

    class Meta:
        app_label = "conformance"
        db_table = "tally"


def count(_: object, id: str) -> object:
    tally = Tally._default_manager.get(id=id)
    loaded, tally.number = tally.number, models.F("number") + 1
    tally.save()
    return loaded


def publish_elsewhere(message: Message) -> None:
    other = connections.create_connection("default")
    try:
        other.set_autocommit(False)
        service.publish(other, message)
        other.commit()
    finally:
        other.close()


@csrf_exempt
def plain(request: HttpRequest) -> HttpResponse:
    with continue_trace(request.headers):
        jobs.run(Job.model_validate_json(request.body), connection)
    return HttpResponse(status=204)


@csrf_exempt
@idempotent(service, caller=lambda request: request.headers.get("X-Caller"))
def create(request: HttpRequest) -> HttpResponseBase:
    file, ending = request.FILES.get("job"), request.headers.get("X-Ending")
    job = Job.model_validate_json(file.read() if file else request.body)
    jobs.run(job, connection)
    body, status, headers = receipt(job, ending)
    if ending == "callback":
        template = engines["django"].from_string("{{ body|safe }}")
        return TemplateResponse(request, template, {"body": body}, status=status, headers=headers)
    return (HttpResponse if isinstance(body, str) else StreamingHttpResponse)(body, status=status, headers=headers)


jobs = Jobs(
    service,
    connections,
    lambda _, row: Entry(**row).save(),
    lambda tx, sql: tx.cursor().execute(sql),
    count,
    publish_elsewhere,
    has_transaction_objects=False,
)
urlpatterns = [path("plain", plain), path("jobs", create)]
waitress.serve(get_wsgi_application(), sockets=[listen()], threads=24, connection_limit=256)
