//! Connects Rust code to Lockstep, which compares the code with a TLA+ specification.
//! [`serve`] answers the requests of `lockstep conform`, and [`replay`] runs an exported paths file in a test.
#![allow(dead_code)] // Few adapters use every function of this module.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{json, Map, Value};
use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::io::{self, BufRead, Write};
use std::panic::{self, AssertUnwindSafe};
use std::path::Path;
use std::sync::Once;

const VERSION: u64 = 1;

/// A system that Lockstep can create, drive and read.
pub trait Adapter: Sized {
    /// The constants of the model, by their names in the specification.
    type Constants: DeserializeOwned;
    /// Usually an enum with `#[serde(tag = "type")]`.
    type Action: DeserializeOwned + Serialize;

    /// Returns a new system in its initial state.
    fn create(constants: &Self::Constants, world: &World) -> Self;

    /// Performs one action. To refuse the action, change nothing. A panic is reported as a bug.
    fn act(&mut self, action: &Self::Action, world: &mut World);

    /// Returns the specification's variables, as a struct or a `json!` object.
    fn read(&self) -> impl Serialize;

    /// Identifies the whole state, including the parts that `read` leaves out.
    fn key(&self) -> Option<String> {
        None
    }

    /// Returns an independent copy, which saves replaying a path for every action.
    fn copy(&self) -> Option<Self> {
        None
    }

    /// Lists the actions to try, in place of the specification's actions.
    fn actions(&self, _constants: &Self::Constants) -> Option<Vec<Self::Action>> {
        None
    }
}

/// Records what an action reports.
#[derive(Default, Serialize)]
pub struct World<'a> {
    /// The name of this node, if the binding has a network.
    #[serde(skip)]
    pub node: &'a str,
    /// False for actions that only lead to a state, because encoding their reports is wasted work.
    #[serde(skip)]
    recording: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    steps: Option<Vec<Value>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    owed: Vec<Value>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    sent: Vec<Envelope>,
}

#[derive(Serialize)]
struct Envelope {
    to: String,
    #[serde(skip_serializing_if = "Value::is_null")]
    message: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    payload: Value,
}

impl<'a> World<'a> {
    fn new(node: &'a str, recording: bool) -> Self {
        World { node, recording, ..World::default() }
    }

    /// Reports a step of the specification that the action took.
    pub fn took(&mut self, step: impl Serialize) {
        if self.recording {
            self.steps.get_or_insert_with(Vec::new).push(encode(step));
        }
    }

    /// Reports that the action took no steps except those passed to `took`.
    pub fn took_none(&mut self) {
        self.steps.get_or_insert_with(Vec::new);
    }

    /// Reports a step of the specification that must be disabled, or change nothing, after the action.
    pub fn owes(&mut self, step: impl Serialize) {
        if self.recording {
            self.owed.push(encode(step));
        }
    }

    /// Reports a message to another node. The specification sees the message, and only the receiving code sees the payload.
    /// Either may be `()`.
    pub fn send(&mut self, to: &str, message: impl Serialize, payload: impl Serialize) {
        if self.recording {
            self.sent.push(Envelope { to: to.to_owned(), message: encode(message), payload: encode(payload) });
        }
    }
}

#[derive(Deserialize)]
struct Request {
    #[serde(default)]
    node: String,
    path: Vec<Value>,
    next: Vec<Value>,
    create: Option<Value>,
    step: Option<Value>,
}

#[derive(Serialize)]
struct Seen<'a, V, A> {
    variables: V,
    #[serde(skip_serializing_if = "Option::is_none")]
    key: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    actions: Option<Vec<A>>,
    #[serde(flatten)]
    report: World<'a>,
}

/// Answers requests on stdin until stdin ends. Call it from `main`.
pub fn serve<S: Adapter>() -> io::Result<()> {
    // The first newline ends any line that the system left unfinished on stdout.
    let reply = |fields: &str| io::stdout().write_all(format!("\n{{\"lockstep\":{VERSION}{fields}}}\n").as_bytes());
    let mut lines = io::stdin().lock().lines();
    let Some(line) = lines.next() else { return Ok(()) };
    let hello: Value = serde_json::from_str(&line?)?;
    let constants = if hello["lockstep"] == VERSION {
        decode("the constants", &hello["constants"])
    } else {
        Err(format!("this library supports version {VERSION}, not version {}", hello["lockstep"]))
    };
    let constants = match constants {
        Ok(constants) => constants,
        Err(error) => return reply(&format!(",\"error\":{}", json!(error))),
    };
    reply(",\"keeps\":true,\"keepsNodes\":true")?;
    let threads = Threads { before: Threads::count(), seen: Cell::new(false), pending: Cell::new(false) };
    let mut nodes = HashMap::new();
    for line in lines {
        let request: Request = serde_json::from_str(&line?)?;
        let fields = if request.create.is_some() || request.step.is_some() {
            format!(",\"kept\":{}", attempt(|| keep::<S>(&mut nodes, &request, &threads)).unwrap_or_else(failed))
        } else {
            answer::<S>(&constants, &request, &threads)
        };
        reply(&if threads.pending.get() { fields + ",\"pending\":\"a thread\"" } else { fields })?;
    }
    Ok(())
}

/// Notices threads that the code does not join. Only Linux lists them.
struct Threads {
    before: u64,
    seen: Cell<bool>,
    pending: Cell<bool>,
}

impl Threads {
    fn count() -> u64 {
        #[cfg(target_os = "linux")]
        if let Ok(folder) = std::fs::metadata("/proc/self/task") {
            return std::os::unix::fs::MetadataExt::nlink(&folder);
        }
        0
    }

    /// Counting costs more than most actions, so replays skip it until the code has started a thread.
    fn settle_if_seen(&self) {
        if self.seen.get() {
            self.settle();
        }
    }

    /// Waits briefly for them to end. After a thread that does not end, waiting in every replay would take too long.
    fn settle(&self) {
        let mut turn = 0;
        while !self.pending.get() && Self::count() > self.before {
            std::thread::sleep(std::time::Duration::from_micros(100));
            turn += 1;
            self.seen.set(true);
            self.pending.set(turn > 1000);
        }
    }
}

fn failed(error: String) -> String {
    json!({ "error": error }).to_string()
}

fn observe<S: Adapter>(system: &S, constants: &S::Constants, report: World, threads: &Threads) -> Result<String, String> {
    threads.settle();
    let seen = Seen { variables: system.read(), key: system.key(), actions: system.actions(constants), report };
    serde_json::to_string(&seen).map_err(|error| format!("cannot encode the variables or actions: {error}"))
}

/// Creates the system that follows a trace or is a node of the Raft kit, or takes a step on it.
fn keep<S: Adapter>(nodes: &mut HashMap<String, (S, S::Constants)>, request: &Request, threads: &Threads) -> Result<String, String> {
    let mut world = World::new(&request.node, true);
    if let Some(constants) = &request.create {
        let constants = decode("the constants", constants)?;
        nodes.insert(request.node.clone(), (S::create(&constants, &world), constants));
    }
    let (system, constants) = nodes.get_mut(&request.node).ok_or("the node has not been created")?;
    if let Some(step) = &request.step {
        system.act(&decode("the action", step)?, &mut world);
    }
    observe(system, constants, world, threads)
}

fn answer<S: Adapter>(constants: &S::Constants, request: &Request, threads: &Threads) -> String {
    let reach = |path: &[S::Action]| {
        let mut world = World::new(&request.node, false);
        let mut system = S::create(constants, &world);
        threads.settle_if_seen();
        for action in path {
            system.act(action, &mut world);
            threads.settle_if_seen();
        }
        system
    };
    let fields = attempt(|| {
        let path = request.path.iter().map(|action| decode("the action", action)).collect::<Result<Vec<_>, _>>()?;
        let origin = reach(&path);
        let state = observe(&origin, constants, World::default(), threads)?;
        let step = |action| {
            let mut system = origin.copy().unwrap_or_else(|| reach(&path));
            let mut world = World::new(&request.node, true);
            system.act(&decode("the action", action)?, &mut world);
            observe(&system, constants, world, threads)
        };
        let next: Vec<_> = request.next.iter().map(|action| attempt(|| step(action)).unwrap_or_else(failed)).collect();
        Ok((state, next.join(",")))
    });
    let (state, next) = fields.unwrap_or_else(|error| (failed(error), String::new()));
    format!(",\"state\":{state},\"next\":[{next}]")
}

type Variables = Map<String, Value>;

#[derive(Deserialize)]
struct RecordedPath {
    #[serde(default)]
    model: String,
    constants: Value,
    #[serde(default)]
    node: String,
    initial: Variables,
    steps: Vec<RecordedStep>,
}

#[derive(Deserialize)]
struct RecordedStep {
    action: Value,
    changes: Option<Variables>,
    sent: Option<Value>,
    #[serde(default)]
    wrong: bool,
}

/// Runs every path in a file from `lockstep conform --export`. Panics at the first difference.
#[track_caller]
pub fn replay<S: Adapter>(file: impl AsRef<Path>) {
    if let Err(failure) = try_replay::<S>(file) {
        panic!("{failure}");
    }
}

/// Like [`replay`], but returns the first difference.
pub fn try_replay<S: Adapter>(file: impl AsRef<Path>) -> Result<(), String> {
    let name = file.as_ref().display();
    let text = std::fs::read_to_string(&file).map_err(|error| format!("{name}: {error}"))?;
    let mut lines = text.trim().lines();
    let header: Value = serde_json::from_str(lines.next().unwrap_or_default()).unwrap_or_default();
    if header["lockstep"] != VERSION {
        return Err(format!("{name}: not a paths file of version {VERSION}"));
    }
    let count = lines.clone().count();
    if header["paths"] != count {
        return Err(format!("{name}: expected {} paths, found {count}", header["paths"]));
    }
    if count == 0 {
        return Err(format!("{name}: the file contains no paths"));
    }
    (1..).zip(lines).try_for_each(|(n, line)| replay_path::<S>(line).map_err(|failure| format!("{name}:{}: path {n} {failure}", n + 1)))
}

fn replay_path<S: Adapter>(line: &str) -> Result<(), String> {
    let path: RecordedPath = serde_json::from_str(line).map_err(|_| "is malformed")?;
    let read = |system: &S| decode::<Variables>("the variables", &encode(system.read()));
    let mut expected = path.initial;
    let mut done = 0;
    let result = attempt(|| {
        let mut system = S::create(&decode("the constants", &path.constants)?, &World::new(&path.node, false));
        compare(&expected, &read(&system)?)?;
        for step in &path.steps {
            done += 1;
            let mut world = World::new(&path.node, true);
            system.act(&decode("the action", &step.action)?, &mut world);
            expected.extend(step.changes.clone().unwrap_or_default());
            step.check(&expected, &read(&system)?, world.sent)?;
        }
        Ok(())
    });
    result.map_err(|problem| {
        let place = if done == 0 { "the initial state".to_owned() } else { format!("step {done}") };
        let history: Vec<_> = (1..=done).zip(&path.steps).map(|(n, step)| format!("\n  {n}. {}", step.action)).collect();
        format!("({}) fails at {place}{}\n{problem}", path.model, history.concat())
    })
}

impl RecordedStep {
    fn check(&self, expected: &Variables, found: &Variables, sent: Vec<Envelope>) -> Result<(), String> {
        let messages = sent.into_iter().map(|envelope| envelope.message).filter(|message| !message.is_null()).collect();
        let result = compare(expected, found).and_then(|()| match &self.sent {
            Some(pattern) if !matches_sent(pattern, &messages) => Err(format!("sent messages: expected {pattern}, found {messages}")),
            _ => Ok(()),
        });
        if !self.wrong {
            result
        } else if result.is_ok() && self.changes.is_some() {
            Err(format!("the result is still one that the specification forbids: {}", json!(found)))
        } else {
            Ok(())
        }
    }
}

/// Describes the variables that differ, one per line.
fn compare(expected: &Variables, found: &Variables) -> Result<(), String> {
    let show = |value: Option<&Value>| value.map_or("nothing".to_owned(), Value::to_string);
    let mut lines: Vec<_> = (expected.keys().chain(found.keys().filter(|name| !expected.contains_key(*name))))
        .filter(|name| !expected.get(*name).zip(found.get(*name)).is_some_and(|(pattern, value)| matches(pattern, value)))
        .map(|name| format!("variable {name}: expected {}, found {}", show(expected.get(name)), show(found.get(name))))
        .collect();
    lines.sort();
    if lines.is_empty() {
        Ok(())
    } else {
        Err(lines.join("\n"))
    }
}

fn matches(pattern: &Value, value: &Value) -> bool {
    if let Some(options) = pattern["#oneOf"].as_array() {
        return options.iter().any(|option| matches(option, value));
    }
    match (pattern["#set"].as_array(), pattern, value) {
        (Some(members), _, Value::Array(items)) => members.len() == items.len() && same_elements(members, items),
        (Some(members), _, _) => members.is_empty() && is_empty(value),
        _ if is_empty(pattern) => is_empty(value),
        (_, Value::Array(p), Value::Array(v)) => p.len() == v.len() && p.iter().zip(v).all(|(p, v)| matches(p, v)),
        (_, Value::Object(p), Value::Object(v)) => p.len() == v.len() && p.iter().all(|(k, p)| v.get(k).is_some_and(|v| matches(p, v))),
        (_, Value::Number(p), Value::Number(v)) => p.as_f64() == v.as_f64(),
        _ => pattern == value,
    }
}

/// Allows a message to be sent twice, because the specification only keeps the set of all messages.
fn matches_sent(pattern: &Value, messages: &Value) -> bool {
    match (pattern["#set"].as_array(), messages) {
        (Some(members), Value::Array(items)) => same_elements(members, items),
        _ => matches(pattern, messages),
    }
}

/// Ignores order and duplicates.
fn same_elements(members: &[Value], items: &[Value]) -> bool {
    members.iter().all(|member| items.iter().any(|item| matches(member, item)))
        && items.iter().all(|item| members.iter().any(|member| matches(member, item)))
}

fn is_empty(value: &Value) -> bool {
    value.is_null() || value.as_array().is_some_and(Vec::is_empty) || value.as_object().is_some_and(Map::is_empty)
}

fn decode<T: DeserializeOwned>(what: &str, value: &Value) -> Result<T, String> {
    T::deserialize(value).map_err(|error| format!("cannot decode {what} {value}: {error}"))
}

fn encode(value: impl Serialize) -> Value {
    serde_json::to_value(value).expect("cannot encode a value as JSON")
}

thread_local! {
    static CATCHING: Cell<bool> = const { Cell::new(false) };
    static LOCATION: RefCell<String> = const { RefCell::new(String::new()) };
}

/// Runs `f` and turns its panic into an error. Only a panic hook can see where the panic happened.
fn attempt<T>(f: impl FnOnce() -> Result<T, String>) -> Result<T, String> {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let previous = panic::take_hook();
        panic::set_hook(Box::new(move |info| match info.location() {
            Some(at) if CATCHING.get() && cfg!(panic = "unwind") => LOCATION.set(format!("\n  at {}:{}", at.file(), at.line())),
            _ => previous(info),
        }));
    });
    let outer = CATCHING.replace(true);
    let result = panic::catch_unwind(AssertUnwindSafe(f));
    CATCHING.set(outer);
    result.unwrap_or_else(|cause| {
        let text = cause.downcast_ref::<String>().map(String::as_str).or(cause.downcast_ref::<&str>().copied());
        Err(format!("panic: {}{}", text.unwrap_or("(no message)"), LOCATION.take()))
    })
}
