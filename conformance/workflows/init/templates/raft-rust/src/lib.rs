//! A plain Raft, after Figure 2 of the paper. It knows nothing of Lockstep.

use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Deserialize, Serialize)]
pub struct Entry {
    pub term: u64,
    pub command: String,
}

/// The state that survives a restart.
#[derive(Clone, Default)]
pub struct Disk {
    pub term: u64,
    pub voted_for: Option<String>,
    pub log: Vec<Entry>,
}

#[derive(Deserialize, Serialize)]
#[serde(tag = "type")]
pub enum Message {
    RequestVote { term: u64, last_index: usize, last_term: u64 },
    Vote { term: u64, granted: bool },
    Append { term: u64, prev_index: usize, prev_term: u64, entries: Vec<Entry>, commit_index: usize },
    Appended { term: u64, success: bool, index: usize },
}

use Message::{Append, Appended, RequestVote, Vote};

#[derive(Default, PartialEq, Serialize)]
pub enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

#[derive(Default)]
pub struct Raft {
    pub peers: Vec<String>,
    pub disk: Disk,
    pub role: Role,
    pub commit_index: usize,
    pub applied: Vec<String>,
    /// The messages that the caller must send, with their receivers.
    pub outbox: Vec<(String, Message)>,
    id: String,
    votes: BTreeSet<String>,
    next_index: BTreeMap<String, usize>,
    match_index: BTreeMap<String, usize>,
}

impl Raft {
    pub fn new(id: &str, peers: &[String], disk: Disk) -> Self {
        Raft { id: id.into(), peers: peers.into(), disk, ..Raft::default() }
    }

    /// Sends a leader's heartbeats. On any other node, starts an election.
    pub fn timeout(&mut self) {
        if self.role == Role::Leader {
            return self.heartbeat();
        }
        self.role = Role::Candidate;
        self.disk.term += 1;
        self.disk.voted_for = Some(self.id.clone());
        self.votes.clear();
        let last_index = self.disk.log.len();
        for peer in &self.peers {
            self.outbox.push((peer.clone(), RequestVote { term: self.disk.term, last_index, last_term: self.term_at(last_index) }));
        }
    }

    pub fn submit(&mut self, command: &str) {
        assert!(self.role == Role::Leader, "not the leader");
        self.disk.log.push(Entry { term: self.disk.term, command: command.into() });
        self.heartbeat();
    }

    pub fn receive(&mut self, from: &str, message: &Message) {
        let (RequestVote { term, .. } | Vote { term, .. } | Append { term, .. } | Appended { term, .. }) = *message;
        if term > self.disk.term {
            self.disk.term = term;
            self.disk.voted_for = None;
            self.role = Role::Follower;
        }
        let is_current = term == self.disk.term;
        match *message {
            RequestVote { last_index, last_term, .. } => {
                let granted = is_current && self.vote(from, last_index, last_term);
                self.outbox.push((from.into(), Vote { term: self.disk.term, granted }));
            }
            Append { prev_index, prev_term, ref entries, commit_index, .. } => {
                let success = is_current && self.append(prev_index, prev_term, entries, commit_index);
                self.outbox.push((from.into(), Appended { term: self.disk.term, success, index: prev_index + entries.len() }));
            }
            Vote { granted: true, .. } if is_current && self.role == Role::Candidate => self.on_vote(from),
            Appended { success, index, .. } if is_current && self.role == Role::Leader => self.on_appended(from, success, index),
            Vote { .. } | Appended { .. } => {}
        }
    }

    fn vote(&mut self, candidate: &str, last_index: usize, last_term: u64) -> bool {
        let is_up_to_date = (last_term, last_index) >= (self.term_at(self.disk.log.len()), self.disk.log.len());
        let granted = is_up_to_date && self.disk.voted_for.as_deref().unwrap_or(candidate) == candidate;
        if granted {
            self.disk.voted_for = Some(candidate.into());
        }
        granted
    }

    fn on_vote(&mut self, from: &str) {
        self.votes.insert(from.into());
        if self.is_majority(1 + self.votes.len()) {
            self.role = Role::Leader;
            for peer in &self.peers {
                self.next_index.insert(peer.clone(), self.disk.log.len() + 1);
                self.match_index.insert(peer.clone(), 0);
            }
            self.heartbeat();
        }
    }

    fn heartbeat(&mut self) {
        for peer in self.peers.clone() {
            self.replicate(&peer);
        }
    }

    fn replicate(&mut self, peer: &str) {
        let prev_index = self.next_index[peer] - 1;
        let prev_term = self.term_at(prev_index);
        let entries = self.disk.log[prev_index..].to_vec();
        self.outbox.push((peer.into(), Append { term: self.disk.term, prev_index, prev_term, entries, commit_index: self.commit_index }));
    }

    fn append(&mut self, prev_index: usize, prev_term: u64, entries: &[Entry], commit_index: usize) -> bool {
        self.role = Role::Follower;
        if prev_index > self.disk.log.len() || self.term_at(prev_index) != prev_term {
            return false;
        }
        for (index, entry) in (prev_index + 1..).zip(entries) {
            // A delayed request must not delete newer entries, so only a conflict truncates the log.
            if self.term_at(index) != entry.term {
                self.disk.log.truncate(index - 1);
                self.disk.log.push(entry.clone());
            }
        }
        self.commit(commit_index.min(prev_index + entries.len()));
        true
    }

    fn on_appended(&mut self, from: &str, success: bool, index: usize) {
        if !success {
            self.next_index.insert(from.into(), (self.next_index[from] - 1).max(1));
            return self.replicate(from);
        }
        let index = index.max(self.match_index[from]);
        self.match_index.insert(from.into(), index);
        self.next_index.insert(from.into(), index + 1);
        let copies = 1 + self.match_index.values().filter(|&&matched| matched >= index).count();
        // Figure 8 shows why the entry must be of the leader's own term.
        if self.is_majority(copies) && self.term_at(index) == self.disk.term {
            self.commit(index);
        }
    }

    fn commit(&mut self, index: usize) {
        while self.commit_index < index {
            self.applied.push(self.disk.log[self.commit_index].command.clone());
            self.commit_index += 1;
        }
    }

    fn term_at(&self, index: usize) -> u64 {
        index.checked_sub(1).and_then(|position| self.disk.log.get(position)).map_or(0, |entry| entry.term)
    }

    fn is_majority(&self, count: usize) -> bool {
        2 * count > self.peers.len() + 1
    }
}
