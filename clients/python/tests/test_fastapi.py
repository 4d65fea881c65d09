import asyncio
from collections.abc import AsyncIterator
from typing import Annotated

import pytest
from fastapi import APIRouter, BackgroundTasks, Depends, FastAPI, Header, HTTPException, Response
from fastapi.middleware.cors import CORSMiddleware
from fastapi.middleware.gzip import GZipMiddleware
from fastapi.middleware.httpsredirect import HTTPSRedirectMiddleware
from httpx import ASGITransport, AsyncClient
from shop import Placed, Tx, new_key, orders, sidecar_request, store

from malote import Service, UsageError
from malote.fastapi import idempotent, mount

pytestmark = pytest.mark.anyio


def user(authorization: Annotated[str, Header()] = "ada") -> str:
    if authorization == "expired":
        raise HTTPException(401)
    return authorization


@pytest.fixture
def app(service: Service[Tx], db: Tx) -> FastAPI:
    app = FastAPI()
    app.add_middleware(GZipMiddleware, minimum_size=1)
    app.add_middleware(CORSMiddleware, allow_origins=["*"])
    app.add_middleware(HTTPSRedirectMiddleware)
    mount(app, service)
    app.state.committed, app.state.entered = [], asyncio.Event()
    transaction = Depends(idempotent(service, caller=user))

    @app.post("/orders", status_code=201)
    def place(order: Placed, tx: Annotated[Tx, transaction], response: Response, tasks: BackgroundTasks) -> Placed:
        store(order, tx)
        if order.order == "refused":
            raise HTTPException(402)
        response.set_cookie("basket", "empty")
        tasks.add_task(lambda: app.state.committed.append(order.order in orders(db)))
        return order

    @app.post("/hang")
    async def hang(tx: Annotated[Tx, transaction]) -> None:
        store(Placed(order="cancelled"), tx)
        app.state.entered.set()
        await asyncio.Event().wait()

    return app


@pytest.fixture
async def client(app: FastAPI) -> AsyncIterator[AsyncClient]:
    async with AsyncClient(transport=ASGITransport(app, root_path="/api"), base_url="https://shop.test") as client:
        yield client


@pytest.mark.parametrize("path", ["/events", "/events/", "/api/events"])
async def test_the_endpoint_is_not_redirected(client: AsyncClient, service: Service[Tx], db: Tx, path: str) -> None:
    service.on(Placed)(store)
    body, headers = sidecar_request(db)
    assert (await client.post(f"http://shop.test{path}", content=body, headers=headers)).status_code == 204
    assert orders(db) == ["o1"]


async def test_a_replay_passes_authentication_and_the_other_middleware(client: AsyncClient, app: FastAPI) -> None:
    key = new_key()
    first = await client.post("/orders", json={}, headers=key)
    replay = await client.post("/orders", json={}, headers={**key, "Accept-Encoding": "", "Origin": "https://a.test"})
    assert (replay.status_code, replay.json()) == (201, first.json())
    assert set(first.headers) - set(replay.headers) >= {"set-cookie", "content-encoding"}
    assert set(replay.headers) >= {"idempotency-replayed", "access-control-allow-origin"}
    assert (await client.post("/orders", json={}, headers={**key, "Authorization": "expired"})).status_code == 401
    assert app.state.committed == [True]


@pytest.mark.parametrize(("order", "status"), [("refused", 402), (None, 422)])
async def test_a_raised_refusal_is_rolled_back_and_stored(client: AsyncClient, db: Tx, order: str, status: int) -> None:
    key = new_key()
    for replayed in (None, "true"):
        response = await client.post("/orders", json={"order": order}, headers=key)
        assert (response.status_code, response.headers.get("idempotency-replayed")) == (status, replayed)
    assert orders(db) == []


async def test_more_requests_than_threads_share_one_connection(client: AsyncClient) -> None:
    requests = (client.post("/orders", json={"order": str(n)}, headers=new_key()) for n in range(100))
    assert {response.status_code for response in await asyncio.gather(*requests)} == {201}


async def test_a_cancelled_route_rolls_back_and_frees_its_connection(client: AsyncClient, app: FastAPI, db: Tx) -> None:
    request = asyncio.create_task(client.post("/hang", headers=new_key()))
    await asyncio.wait_for(app.state.entered.wait(), 60)
    request.cancel()
    await client.post("/orders", json={}, headers=new_key())
    assert orders(db) == ["o1"]


async def test_openapi_lists_the_key(app: FastAPI) -> None:
    assert "idempotency-key" in [each["name"] for each in app.openapi()["paths"]["/orders"]["post"]["parameters"]]


@pytest.mark.parametrize("path", ["", "/"])
async def test_the_endpoint_does_not_hide_a_route(
    app: FastAPI, client: AsyncClient, service: Service[Tx], path: str
) -> None:
    router = APIRouter()
    router.post(path)(user)
    app.include_router(router, prefix="/events")
    with pytest.raises(UsageError, match="would hide"):
        await client.head("/events")
    with pytest.raises(UsageError, match="would hide"):
        mount(app, service)


async def test_a_catch_all_route_is_no_conflict(app: FastAPI, client: AsyncClient) -> None:
    router = APIRouter()
    router.get("/{page:path}")(user)
    app.include_router(router)
    app.mount("/", FastAPI())
    assert (await client.head("/events")).status_code == 200
