# A saga that books a trip. If a step is refused, the steps before it are undone.

from fastapi import FastAPI
from malote import Message, NotFound, Refuse, Saga, Service
from malote.fastapi import mount, not_found
from malote.psycopg import Database
from malote.saga import state
from psycopg import Connection
from pydantic import BaseModel, Field, PositiveInt

from database import lifespan, pool


class Trip(BaseModel):
    id: str = Field(pattern=r"^[\w-]{1,64}$")
    nights: PositiveInt
    cents: int = 0


class Approved(Message, type="trip.approved.v1", key="id"):
    id: str


# A step's writes commit once. After an exception, they roll back and the step is retried.
def flight(trip: Trip, tx: Connection) -> None:
    tx.execute("INSERT INTO holds VALUES (%s, 'flight')", [trip.id])


def release_flight(trip: Trip, tx: Connection) -> None:
    tx.execute("DELETE FROM holds WHERE trip = %s AND item = 'flight'", [trip.id])


def hotel(trip: Trip, tx: Connection) -> None:
    if trip.nights > 30:
        raise Refuse("no room for more than 30 nights")
    tx.execute("INSERT INTO holds VALUES (%s, 'hotel')", [trip.id])


def release_hotel(trip: Trip, tx: Connection) -> None:
    tx.execute("DELETE FROM holds WHERE trip = %s AND item = 'hotel'", [trip.id])


# Call your payment provider here. An effect may run again, always with the same idempotency key.
def charge(trip: Trip, key: str) -> None:
    print(f"charging {trip.cents} cents with key {key}", flush=True)


# Raise the version when you change the steps or the fields of Trip.
booking = Saga("booking", 1, Trip, key="id", unique_keys=True)
booking.step(flight, undo=release_flight)
booking.step(hotel, undo=release_hotel)
booking.step(lambda trip, tx: {"cents": trip.nights * 20_000}, name="price", changes=["cents"])
booking.wait_for(Approved, name="approval", within="2d", when=state.cents > 100_000)
booking.effect(charge, pivot=True)

service = Service("{{name}}", Database(pool))
bookings = service.saga(booking)

app = FastAPI(lifespan=lifespan, exception_handlers={NotFound: not_found})
mount(app, service)


@app.post("/trips", status_code=202)
def book(trip: Trip) -> dict[str, bool]:
    return {"started": service.transaction(lambda tx: bookings.start(tx, trip))}


@app.post("/trips/{id}/approve", status_code=202)
def approve(id: str) -> dict[str, bool]:
    return {"accepted": service.transaction(lambda tx: bookings.signal(tx, id, Approved(id=id)))}
