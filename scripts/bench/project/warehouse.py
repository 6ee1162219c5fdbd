"""Implements Warehouse.tla in a child process."""

from typing import Any

from lockstep import Action, Adapter, World, deep_key

FREE = {"status": "free", "item": "none"}


class Warehouse:
    def __init__(self, constants: dict[str, Any]) -> None:
        self.capacity = constants["Capacity"]
        self.stock = dict.fromkeys(constants["Item"], 0)
        self.orders = {order: dict(FREE) for order in constants["Order"]}
        self.queue: list[str] = []


def act(w: Warehouse, action: Action, world: World) -> None:
    kind, order, item = action["type"], action.get("o", ""), action.get("i", "")
    status = w.orders[order]["status"] if order else None
    if kind == "Restock" and w.stock[item] < w.capacity:
        w.stock[item] += 1
    elif kind == "Reserve" and status == "free":
        if sum(other["item"] == item for other in w.orders.values()) < w.stock[item]:
            w.orders[order] = {"status": "reserved", "item": item}
    elif kind == "Cancel" and status == "reserved":
        w.orders[order] = dict(FREE)
    elif kind == "Pay" and status == "reserved":
        w.orders[order]["status"] = "paid"
        w.queue.append(order)
    elif kind == "Ship" and w.queue:
        first = w.queue.pop(0)
        w.stock[w.orders[first]["item"]] -= 1
        w.orders[first] = dict(FREE)


Adapter(
    create=lambda constants, world: Warehouse(constants),
    act=act,
    read=lambda w: {"stock": w.stock, "orders": w.orders, "queue": w.queue},
    key=deep_key(),
).serve()
