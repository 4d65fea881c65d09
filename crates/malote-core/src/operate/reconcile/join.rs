//! A partitioned hash join of both sides, so that neither server sorts. It keeps keys and hashes, and no values.

use super::{Keys, Layout};
use std::{
    collections::{HashMap, HashSet},
    hash::{BuildHasher, Hash, Hasher, RandomState},
    io::{self, Read, Seek, SeekFrom, Write},
};

/// A partition's buffer is spilled at this size.
const CHUNK_BYTES: usize = if cfg!(test) { 64 } else { 64 * 1024 };
/// A partition whose distinct keys are larger is joined in several passes.
const PASS_BYTES: usize = CHUNK_BYTES * if cfg!(test) { 2 } else { 64 };
/// One key in so many is remembered, to estimate that size. The rows cannot tell it: a million may have one key.
const SAMPLING: u64 = if cfg!(test) { 1 } else { 256 };
/// A record is its side, the length of its key, the hash of its values, and its key.
const HEADER_BYTES: usize = 1 + 2 + 8;
const MAX_KEY_BYTES: usize = 1024;

/// A temporary file.
pub trait Spill: Read + Write + Seek + Send {}
impl<T: Read + Write + Seek + Send> Spill for T {}

/// Finds the keys on which the sides disagree.
pub struct Join {
    hasher: RandomState,
    partitions: Vec<Partition>,
    spill: Box<dyn Spill>,
    spilled: u64,
}

#[derive(Default)]
struct Partition {
    buffer: Vec<u8>,
    /// The offset and length of each spilled chunk.
    chunks: Vec<(u64, usize)>,
    /// The hashes of the sampled keys.
    sample: HashSet<u64>,
    sample_bytes: usize,
}

/// The result of a pass.
pub struct Compared {
    /// The number of keys on either side.
    pub keys: u64,
    /// How many of them only one side has, as the rule allows.
    pub unmatched: u64,
    /// The keys that disagree.
    pub candidates: Vec<String>,
}

/// The rows of a key, by side.
#[derive(Default)]
struct Group {
    rows: [u64; 2],
    hashes: [[u8; 8]; 2],
}

impl Join {
    /// `spill` must be empty. It stays unused for up to about 16 MiB of keys.
    pub fn new(spill: Box<dyn Spill>) -> Self {
        let partitions = (0..256).map(|_| Partition::default()).collect();
        Self { hasher: RandomState::new(), partitions, spill, spilled: 0 }
    }

    /// Adds a row of a side.
    pub fn add(&mut self, layout: &Layout, side: usize, key: &str, values: &[Option<&str>]) -> Result<(), String> {
        if key.len() > MAX_KEY_BYTES {
            return Err(format!("a key has {} bytes; the limit is {MAX_KEY_BYTES}", key.len()));
        }
        let mut hash = self.hasher.build_hasher();
        for (column, value) in values.iter().enumerate() {
            value.map(|value| layout.canonical(column, value)).hash(&mut hash);
        }
        let key_hash = self.hasher.hash_one(key);
        let Partition { buffer, chunks, sample, sample_bytes } = &mut self.partitions[usize::from(key_hash as u8)];
        if (key_hash >> 8).is_multiple_of(SAMPLING) && sample.insert(key_hash) {
            *sample_bytes += HEADER_BYTES + key.len();
        }
        if buffer.len() + HEADER_BYTES + key.len() > CHUNK_BYTES {
            self.spill.write_all(buffer).map_err(spill_failed)?;
            chunks.push((self.spilled, buffer.len()));
            self.spilled += buffer.len() as u64;
            buffer.clear();
        }
        buffer.reserve_exact(CHUNK_BYTES - buffer.len());
        buffer.push(side as u8);
        buffer.extend_from_slice(&(key.len() as u16).to_le_bytes());
        buffer.extend_from_slice(&hash.finish().to_le_bytes());
        buffer.extend_from_slice(key.as_bytes());
        Ok(())
    }

    /// The arguments for [`Self::compare`], once all rows are added. Each key is in one pass.
    pub fn passes(&self) -> Vec<(usize, u64)> {
        let partitions = self.partitions.iter().enumerate();
        partitions.flat_map(|(index, partition)| (0..partition.passes()).map(move |pass| (index, pass))).collect()
    }

    /// Compares the keys of a pass.
    pub fn compare(&mut self, (index, pass): (usize, u64), keys: Keys) -> Result<Compared, String> {
        let (partition, mut chunk) = (&self.partitions[index], Vec::new());
        let (passes, mut groups) = (partition.passes(), HashMap::<Box<[u8]>, Group>::new());
        let mut add = |mut records: &[u8]| {
            while let Some((&[side, low, high, ref hash @ ..], rest)) = records.split_first_chunk::<HEADER_BYTES>()
                && let Some((key, rest)) = rest.split_at_checked(u16::from_le_bytes([low, high]).into())
            {
                if passes == 1 || (self.hasher.hash_one(key) >> 8) % passes == pass {
                    let group = groups.entry(key.into()).or_default();
                    group.rows[usize::from(side)] += 1;
                    group.hashes[usize::from(side)] = *hash;
                }
                records = rest;
            }
        };
        for &(offset, length) in &partition.chunks {
            chunk.resize(length, 0);
            self.spill.seek(SeekFrom::Start(offset)).map_err(spill_failed)?;
            self.spill.read_exact(&mut chunk).map_err(spill_failed)?;
            add(&chunk);
        }
        add(&partition.buffer);
        let mut compared = Compared { keys: groups.len() as u64, unmatched: 0, candidates: Vec::new() };
        for (key, group) in groups {
            match keys.judge(group.rows, group.hashes[0] == group.hashes[1]) {
                Some(_) => compared.candidates.push(String::from_utf8_lossy(&key).into_owned()),
                None => compared.unmatched += u64::from(group.rows.contains(&0)),
            }
        }
        Ok(compared)
    }
}

impl Partition {
    fn passes(&self) -> u64 {
        self.sample_bytes as u64 * SAMPLING / PASS_BYTES as u64 + 1
    }
}

fn spill_failed(error: io::Error) -> String {
    format!("the temporary file failed: {error}; set TMPDIR to a writable directory with free space")
}
