//! Implements Counters.tla. The argument "copy" adds a copy function.
mod lockstep;

use lockstep::{Adapter, World};
use serde::{Deserialize, Serialize};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

static COPY: AtomicBool = AtomicBool::new(false);

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Constants {
    n: usize,
    limit: u32,
}

#[derive(Deserialize, Serialize)]
#[serde(tag = "type")]
enum Action {
    Increment { i: usize },
}

#[derive(Clone, Debug, Serialize)]
struct Counters {
    counts: Vec<u32>,
    #[serde(skip)]
    limit: u32,
}

impl Adapter for Counters {
    type Constants = Constants;
    type Action = Action;

    fn create(constants: &Constants, _: &World) -> Self {
        Counters { counts: vec![0; constants.n], limit: constants.limit }
    }

    fn act(&mut self, Action::Increment { i }: &Action, _: &mut World) {
        self.counts[i - 1] = self.limit.min(self.counts[i - 1] + 1);
    }

    fn read(&self) -> impl Serialize {
        self
    }

    fn key(&self) -> Option<String> {
        Some(format!("{self:?}"))
    }

    fn copy(&self) -> Option<Self> {
        COPY.load(Relaxed).then(|| self.clone())
    }
}

fn main() -> std::io::Result<()> {
    COPY.store(std::env::args().any(|word| word == "copy"), Relaxed);
    lockstep::serve::<Counters>()
}
