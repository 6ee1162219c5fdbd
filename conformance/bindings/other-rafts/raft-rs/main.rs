//! Connects raft-rs to the Raft kit. The arguments turn features on: prevote, checkquorum and compact.

use lockstep::{Adapter, World};
use protobuf::Message as _;
use raft::{prelude::*, storage::MemStorage};
use serde::{Deserialize, Serialize};
use serde_json::{json, Value};

#[derive(Deserialize, Serialize)]
#[serde(tag = "type")]
enum Action {
    Deliver { payload: Vec<u8> },
    Tick,
    Submit { command: String },
    Restart,
}

struct Node {
    raw: RawNode<MemStorage>,
    /// One command for each entry, which is empty for a no-op.
    applied: Vec<String>,
}

fn has(feature: &str) -> bool {
    std::env::args().any(|argument| argument == feature)
}

fn start(name: &str, disk: MemStorage, applied: &[String]) -> Node {
    let (id, pre_vote, check_quorum) = (name[1..].parse().unwrap(), has("prevote"), has("checkquorum"));
    let config = Config { heartbeat_tick: 1, election_tick: 3, max_election_tick: 4, pre_vote, check_quorum, ..Config::new(id) };
    let applied = applied[..disk.first_index().unwrap() as usize - 1].to_vec();
    Node { raw: RawNode::new(&config, disk, &slog::Logger::root(slog::Discard, slog::o!())).unwrap(), applied }
}

fn handle_ready(Node { raw, applied }: &mut Node, disk: &MemStorage, world: &mut World) {
    let mut ready = raw.ready();
    if !ready.snapshot().is_empty() {
        disk.wl().apply_snapshot(ready.snapshot().clone()).unwrap();
        *applied = serde_json::from_slice(&ready.snapshot().data).unwrap();
    }
    disk.wl().append(ready.entries()).unwrap();
    if let Some(state) = ready.hs() {
        disk.wl().set_hardstate(state.clone());
    }
    applied.extend(ready.committed_entries().iter().map(|entry| String::from_utf8_lossy(&entry.data).into()));
    let (number, messages) = (ready.number(), [ready.take_messages(), ready.take_persisted_messages()].concat());
    raw.advance_append_async(ready);
    raw.on_persist_ready(number);
    raw.advance_apply();
    for mut message in messages {
        if message.msg_type == MessageType::MsgSnapshot {
            let snapshot = message.mut_snapshot();
            snapshot.data = serde_json::to_vec(&applied[..snapshot.get_metadata().index as usize]).unwrap().into();
            // Without a report, the leader would wait for ever for a lost snapshot.
            raw.report_snapshot(message.to, SnapshotStatus::Finish);
        }
        world.send(&format!("n{}", message.to), format!("{message:?}"), message.write_to_bytes().unwrap());
    }
}

impl Adapter for Node {
    type Constants = Value;
    type Action = Action;

    fn create(constants: &Value, world: &World) -> Self {
        let size = constants["peers"].as_array().unwrap().len() as u64 + 1;
        start(world.node, MemStorage::new_with_conf_state((1..=size, [])), &[])
    }

    fn act(&mut self, action: &Action, world: &mut World) {
        let disk = self.raw.store().clone();
        match action {
            Action::Deliver { payload } => self.raw.step(Message::parse_from_bytes(payload).unwrap()).unwrap(),
            Action::Tick => _ = self.raw.tick(),
            Action::Submit { command } => self.raw.propose(vec![], command.clone().into()).unwrap(),
            Action::Restart => *self = start(world.node, disk.clone(), &self.applied),
        }
        while self.raw.has_ready() {
            handle_ready(self, &disk, world);
        }
        let (first, index) = (disk.first_index().unwrap() as usize, self.applied.len());
        if has("compact") && index > first {
            // MemStorage's own `compact` forgets the term of the last compacted entry.
            let (snapshot, entries) = (disk.snapshot(0, 0).unwrap(), self.raw.raft.raft_log.all_entries());
            disk.wl().apply_snapshot(snapshot).unwrap();
            disk.wl().append(&entries[index + 1 - first..]).unwrap();
        }
    }

    fn read(&self) -> impl Serialize {
        let (raft, log) = (&self.raw.raft, &self.raw.raft.raft_log);
        let show = |entry: &Entry| json!({ "term": entry.term, "command": String::from_utf8_lossy(&entry.data) });
        json!({ "term": raft.term, "role": format!("{:?}", raft.state), "commitIndex": log.committed, "applied": self.applied,
                "snapshotIndex": log.first_index() - 1, "log": log.all_entries().iter().map(show).collect::<Vec<_>>() })
    }
}

fn main() -> std::io::Result<()> {
    lockstep::serve::<Node>()
}
