"""Ships new orders in batches."""
import logging
import time

from database import query


def ship(orders):
    for order in orders:
        query("INSERT INTO shipments VALUES (%d)", order)
    notify_customers(orders)
    for order in orders:
        query("UPDATE orders SET status = 'shipped' WHERE id = %d", order)


def notify_customers(orders):
    time.sleep(0.3)  # stands for a request to a mail service


while True:
    try:
        if rows := query("SELECT id FROM orders WHERE status = 'new' ORDER BY id LIMIT 100"):
            ship([int(row) for row in rows])
        else:
            time.sleep(0.1)
    except OSError as error:
        logging.warning("shipping failed, and will be retried: %s", error)
        time.sleep(0.5)
