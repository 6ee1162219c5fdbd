//! An adapter that does what each action says. With arguments, it replays those files and prints the failures.
mod lockstep;

use lockstep::{Adapter, World};
use serde::{Deserialize, Serialize};
use serde_json::{json, Map, Value};

#[derive(Deserialize)]
struct Constants {
    initial: Map<String, Value>,
}

#[derive(Default, Deserialize, Serialize)]
#[serde(default)]
struct Action {
    r#type: String,
    set: Map<String, Value>,
    took: Option<Vec<Value>>,
    owes: Vec<Value>,
    send: Vec<(String, Value, Value)>,
    print: String,
}

struct System {
    variables: Map<String, Value>,
    copies: u32,
}

fn optional<T>(value: T) -> Option<T> {
    std::env::var("OPTIONAL").ok().map(|_| value)
}

impl Adapter for System {
    type Constants = Constants;
    type Action = Action;

    fn create(constants: &Constants, _: &World) -> Self {
        System { variables: constants.initial.clone(), copies: 0 }
    }

    fn act(&mut self, action: &Action, world: &mut World) {
        self.variables.extend(action.set.clone());
        print!("{}", action.print);
        match action.took.as_deref() {
            Some([]) => world.took_none(),
            steps => steps.into_iter().flatten().for_each(|step| world.took(step)),
        }
        action.owes.iter().for_each(|step| world.owes(step));
        action.send.iter().for_each(|(to, message, payload)| world.send(to, message, payload));
        match action.r#type.as_str() {
            "Name" => self.variables["x"] = json!(world.node),
            "Leak" => drop(std::thread::spawn(|| std::thread::sleep(std::time::Duration::MAX))),
            "Fail" => panic!("planted"),
            _ => {}
        }
    }

    fn read(&self) -> impl Serialize {
        &self.variables
    }

    fn key(&self) -> Option<String> {
        optional(format!("copies: {}", self.copies))
    }

    fn copy(&self) -> Option<Self> {
        optional(System { variables: self.variables.clone(), copies: self.copies + 1 })
    }

    fn actions(&self, _: &Constants) -> Option<Vec<Action>> {
        optional(vec![Action { r#type: "Name".to_owned(), ..Action::default() }])
    }
}

fn main() -> std::io::Result<()> {
    if std::env::args().len() == 1 {
        return lockstep::serve::<System>();
    }
    for file in std::env::args().skip(1) {
        println!("{}", json!(lockstep::try_replay::<System>(file).err().unwrap_or_default()));
    }
    Ok(())
}
