"""The models of both SQLAlchemy applications."""

from typing import Any

from sqlalchemy import BigInteger, text
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column


class Base(DeclarativeBase):
    pass


class Entry(Base):
    __tablename__ = "entry"
    n: Mapped[int] = mapped_column(BigInteger, primary_key=True)
    id: Mapped[str]
    key: Mapped[str]
    number: Mapped[int] = mapped_column(BigInteger)
    trace: Mapped[str]


class Tally(Base):
    __tablename__ = "tally"
    id: Mapped[str] = mapped_column(primary_key=True)
    number: Mapped[int] = mapped_column(BigInteger)


def count(tx: Any, id: str) -> object:
    tally = tx.get(Tally, id)
    loaded, tally.number = tally.number, Tally.number + 1
    return loaded


def insert(tx: Any, row: dict[str, Any]) -> None:
    tx.add(Entry(**row))


def execute(tx: Any, sql: str) -> object:
    return tx.execute(text(sql))
