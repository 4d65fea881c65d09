"""The requests and responses of the FastAPI and Starlette applications."""

from typing import Any

from jobs import Handled, Job, receipt
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response, StreamingResponse

EXCEPTION_HANDLERS: dict[Any, Any] = {Handled: lambda request, error: RedirectResponse("/", 303)}


async def read_job(request: Request) -> Job:
    async with request.form() as form:
        file: Any = form.get("job")
        return Job.model_validate_json(await (file.read() if file else request.body()))


def respond(job: Job, request: Request) -> Response:
    body, status, headers = receipt(job, request.headers.get("X-Ending"))
    return (Response if isinstance(body, str) else StreamingResponse)(body, status, headers)
