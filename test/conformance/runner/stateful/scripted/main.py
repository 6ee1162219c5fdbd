"""An adapter that does what each action says. With arguments, it replays those files and prints the failures."""

import asyncio
import dataclasses
import json
import os
import sys
import threading

from lockstep import Action, Adapter, World


@dataclasses.dataclass
class System:
    variables: dict[str, object]
    copies: int = 0


def act(system: System, action: Action, world: World) -> None:
    system.variables.update(action.pop("set", {}))  # later uses of the action must not notice
    print(action.get("print", ""), end="")
    if "took" in action:
        world.took(*action["took"])
    if "owes" in action:
        world.owes(*action["owes"])
    for to, message, payload in action.get("send", []):
        world.send(to, message, payload)
    if action["type"] == "Name":
        system.variables["x"] = world.node
    if action["type"] == "Leak":
        threading.Thread(target=threading.Event().wait, daemon=True).start()
    if action["type"] == "Soon":
        asyncio.get_event_loop().call_soon(system.variables.update, {"x": 1})
    if action["type"] == "Later":
        asyncio.get_event_loop().call_later(1e6, print)
    if action["type"] == "Fail":
        raise ValueError("planted")


adapter = Adapter(create=lambda constants, world: System(constants["initial"]), act=act, read=lambda system: system.variables)
if "OPTIONAL" in os.environ:
    adapter = dataclasses.replace(
        adapter,
        key=lambda system: f"copies: {system.copies}",
        copy=lambda system: System(dict(system.variables), system.copies + 1),
        actions=lambda system, constants: [{"type": "Name"}],
    )
if len(sys.argv) == 1:
    adapter.serve()
for file in sys.argv[1:]:
    try:
        adapter.replay(file)
        print('""')
    except (AssertionError, OSError) as failure:
        print(json.dumps(str(failure)))
