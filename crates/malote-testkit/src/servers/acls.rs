//! Kafka's access control lists.
#![allow(missing_docs, clippy::unwrap_used)]

use std::{
    io::{Read, Write},
    net::TcpStream,
};

/// The settings of a broker that checks ACLs.
pub const AUTHORIZER: &str = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n\
                              allow.everyone.if.no.acl.found=true\n";

// The protocol's codes for resources, operations and permissions.
pub const TOPIC: u8 = 2;
pub const GROUP: u8 = 3;
pub const CLUSTER: u8 = 4;
pub const ALL: u8 = 2;
pub const READ: u8 = 3;
pub const WRITE: u8 = 4;
pub const CREATE: u8 = 5;
pub const DENY: u8 = 2;
pub const ALLOW: u8 = 3;

/// Adds an ACL for everybody. A resource with an ACL denies what is not allowed. The client has no call for this.
pub fn add_acl(bootstrap: &str, permission: u8, operation: u8, resource: u8, name: &str) {
    let text = |text: &str| [&i16::try_from(text.len()).unwrap().to_be_bytes(), text.as_bytes()].concat();
    // CreateAcls (30) version 1, without a client id; one ACL with a literal (3) name
    let header = [0, 30, 0, 1, 0, 0, 0, 1, 255, 255, 0, 0, 0, 1];
    let request =
        [&header[..], &[resource], &text(name), &[3], &text("User:*"), &text("*"), &[operation, permission]].concat();
    let mut broker = TcpStream::connect(bootstrap).unwrap();
    broker.write_all(&[&u32::try_from(request.len()).unwrap().to_be_bytes(), &request[..]].concat()).unwrap();
    let mut answer = [0; 18];
    broker.read_exact(&mut answer).unwrap();
    assert_eq!(answer[16..], [0, 0], "the error code");
}
