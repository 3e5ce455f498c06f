"""The job. It records how many orders there are."""
from database import db

orders = db.get("orders") or 0
db.set("reported", orders)
print(orders, "orders so far")
