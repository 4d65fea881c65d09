import os

from alembic import context
from sqlalchemy import BigInteger, Column, MetaData, Table, create_engine, make_url

metadata = MetaData()
Table("orders", metadata, Column("id", BigInteger, primary_key=True))

url = make_url(os.environ["DATABASE_URL"]).set(drivername="postgresql+psycopg")
with create_engine(url).connect() as connection:
    context.configure(
        connection=connection,
        target_metadata=metadata,
        include_schemas=True,
        include_name=lambda name, type_, _: type_ != "schema" or name not in ("malote", "malote_log"),
    )
    with context.begin_transaction():
        context.run_migrations()
