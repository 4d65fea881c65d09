"""The parts of `malote.sqlalchemy`. They use the blocking objects that the asyncio classes wrap."""
