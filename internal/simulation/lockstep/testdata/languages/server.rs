use std::collections::{HashMap, HashSet};
use std::fs::File;
use std::io::{BufRead, BufReader, Read, Result, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::{Instant, SystemTime};

struct Store {
    log: File,
    sets: HashMap<String, HashSet<u64>>,
}

fn serve(mut stream: TcpStream, store: &Mutex<Store>, is_leader: bool) -> Result<()> {
    let mut input = BufReader::new(stream.try_clone()?);
    loop {
        let head: Vec<String> = input.by_ref().lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
        let Some(path) = head.first().and_then(|line| line.split(' ').nth(1)) else { return Ok(()) };
        let length = head.iter().find_map(|line| line.strip_prefix("Content-Length: ")?.parse().ok());
        let mut body = String::new();
        input.by_ref().take(length.unwrap_or(0)).read_to_string(&mut body)?;
        println!("{:?} {:?} {:p}", SystemTime::now(), Instant::now(), body.as_ptr());

        let key = path.rsplit('/').next().unwrap_or_default();
        let mut store = store.lock().unwrap();
        if let (true, Ok(value)) = (is_leader, body.trim().parse()) {
            store.log.write_all(format!("\n{key} {value};\n").as_bytes())?;
            store.log.sync_all()?;
            store.sets.entry(key.into()).or_default().insert(value);
        }
        let text = format!("{:?}", store.sets.entry(key.into()).or_default().iter().collect::<Vec<_>>()); // in a random order
        drop(store);

        let status = if is_leader { 200 } else { 307 };
        let response = format!("HTTP/1.1 {status} \r\nLocation: http://n1:8080{path}\r\nContent-Length: {}\r\n\r\n{text}", text.len());
        stream.write_all(response.as_bytes())?;
    }
}

fn main() -> Result<()> {
    let log = File::options().create(true).append(true).open("log")?;
    File::open(".")?.sync_all()?;
    log.sync_all()?;
    let mut store = Store { log, sets: HashMap::new() };
    for line in String::from_utf8_lossy(&std::fs::read("log")?).lines() {
        if let Some((key, Ok(value))) = line.strip_suffix(';').and_then(|r| r.split_once(' ')).map(|(k, v)| (k, v.parse())) {
            store.sets.entry(key.into()).or_default().insert(value);
        }
    }

    let store = Arc::new(Mutex::new(store));
    let is_leader = std::env::args().nth(1).as_deref() == Some("n1");
    for stream in TcpListener::bind("0.0.0.0:8080")?.incoming() {
        let (stream, store) = (stream?, store.clone());
        std::thread::spawn(move || serve(stream, &store, is_leader));
    }
    Ok(())
}
