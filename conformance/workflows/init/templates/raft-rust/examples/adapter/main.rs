//! Connects one node to Lockstep's Raft kit.
mod lockstep;

use lockstep::{Adapter, World};
use my_raft::{Disk, Message, Raft};
use serde::{Deserialize, Serialize};
use serde_json::json;

#[derive(Deserialize)]
pub struct Constants {
    peers: Vec<String>,
}

#[derive(Deserialize, Serialize)]
#[serde(tag = "type")]
pub enum Action {
    Deliver { from: String, message: Message },
    Tick,
    Submit { command: String },
    Restart,
}

impl Adapter for Raft {
    type Constants = Constants;
    type Action = Action;

    fn create(constants: &Constants, world: &World) -> Self {
        Raft::new(world.node, &constants.peers, Disk::default())
    }

    fn act(&mut self, action: &Action, world: &mut World) {
        match action {
            Action::Deliver { from, message } => self.receive(from, message),
            Action::Tick => self.timeout(),
            Action::Submit { command } => self.submit(command),
            Action::Restart => *self = Raft::new(world.node, &self.peers, self.disk.clone()),
        }
        for (to, message) in self.outbox.drain(..) {
            world.send(&to, message, ());
        }
    }

    fn read(&self) -> impl Serialize {
        let Disk { term, log, .. } = &self.disk;
        json!({ "term": term, "role": self.role, "log": log, "commitIndex": self.commit_index, "applied": self.applied })
    }
}

fn main() -> std::io::Result<()> {
    lockstep::serve::<Raft>()
}
