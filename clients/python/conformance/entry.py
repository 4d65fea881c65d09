"""The model of both SQLAlchemy applications."""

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


def insert(tx: Any, row: dict[str, Any]) -> None:
    tx.add(Entry(**row))


def execute(tx: Any, sql: str) -> object:
    return tx.execute(text(sql))
