"""Ships new orders in batches."""
import logging
import time

from database import query


def ship(orders):
    query("INSERT INTO shipments SELECT unnest(ARRAY%s)", orders)
    notify_customers(orders)
    query("UPDATE orders SET status = 'shipped' WHERE id = ANY(ARRAY%s)", orders)


def notify_customers(orders):
    time.sleep(0.2)  # stands for a request to a mail service


while True:
    try:
        if rows := query("SELECT id FROM orders WHERE status = 'new' ORDER BY id LIMIT 100"):
            ship([int(row) for row in rows])
        else:
            time.sleep(0.2)
    except OSError as error:
        logging.warning("shipping failed, and will be retried: %s", error)
        time.sleep(0.5)
